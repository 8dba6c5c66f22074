/**
 * Bytes in hexadecimal, divided into named fields that flow from line to line.
 *
 * Errors  fields whose sizes do not add up to the bytes throw.
 */
import { box, type Drawing, MARGIN, type Tone, text, WIDTH, widthOf } from './svg.ts';

/** A number shows its value; other fields show the bytes only. */
export type Field = readonly [sizeBytes: number, name: string, tone: Tone, shown?: 'number' | 'text'];

const DIGIT_WIDTH = 7.9;
const FIELD_HEIGHT = 42;
const GAP = 4;

function meaningOf(own: Buffer, [sizeBytes, name, , shown]: Field): string {
  if (shown === undefined) return name;
  if (shown === 'text') return `${name} "${own.toString()}"`;
  const value = sizeBytes === 8 ? own.readBigInt64BE() : own.readIntBE(0, sizeBytes);
  return `${name} ${String(value).replace('-', '−')}`;
}

export function bytes(all: Buffer, fields: readonly Field[]): Drawing {
  const total = fields.reduce((sum, [sizeBytes]) => sum + sizeBytes, 0);
  if (total !== all.length) throw new Error(`the fields have ${total} bytes, the data has ${all.length}`);
  const elements: string[] = [];
  let [x, y, position] = [MARGIN, 0, 0];
  for (const field of fields) {
    const [sizeBytes, , tone] = field;
    const own = all.subarray(position, position + sizeBytes);
    const digits = own.toString('hex').replace(/..(?!$)/g, '$& ');
    const meaning = meaningOf(own, field);
    const width = Math.max(digits.length * DIGIT_WIDTH, widthOf(meaning)) + 14;
    if (x + width > WIDTH - MARGIN) [x, y] = [MARGIN, y + FIELD_HEIGHT + GAP];
    elements.push(
      box({ x, y }, width, FIELD_HEIGHT, tone),
      ...text({ x: x + width / 2, y: y + 4 }, [digits], 'code'),
      ...text({ x: x + width / 2, y: y + 22 }, [meaning]),
    );
    x += width + GAP;
    position += sizeBytes;
  }
  return { elements, height: y + FIELD_HEIGHT };
}
