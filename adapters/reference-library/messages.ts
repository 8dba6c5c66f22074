/** Offers the reference's codec for requests and responses as operations of `builtin:library`. */
import { type LibraryFunctions, LibraryUnsupported } from '../../conformance/driver/subject/plug-in.ts';
import { messageCodec } from '../../reference/core/protocol/codec.ts';
import { int64 } from '../../reference/core/protocol/int64.ts';
import { planMessage, type StructPlan, type TypePlan } from '../../reference/core/protocol/schema.ts';
import { isDefault } from '../../reference/core/protocol/tags.ts';
import { uuidFromBase64, uuidToBase64 } from '../../reference/core/protocol/uuid.ts';

type Fields = Readonly<Record<string, unknown>>;
/** Converts values between JSON and the codec, by their types. Values of other types stay as they are. */
type Conversions = Readonly<Record<string, (value: never) => unknown>>;

const toJson: Conversions = {
  int64: String,
  uint32: String,
  float64: (value: number) => (Number.isFinite(value) ? value : String(value)),
  uuid: uuidToBase64,
  bytes: (bytes: Uint8Array) => bytes.toBase64(),
  records: (bytes: Uint8Array) => bytes.toBase64(),
};

const fromJson: Conversions = {
  int64: (text: string) => int64(BigInt(text)),
  uint32: Number,
  float64: Number,
  uuid: uuidFromBase64,
  bytes: (text: string) => Uint8Array.fromBase64(text),
  records: (text: string) => Uint8Array.fromBase64(text),
};

function convertedFields(value: Fields, { fields }: StructPlan, conversions: Conversions): Fields {
  const present = fields.filter(
    ({ name, place, fallback }) =>
      name in value && (place === 'body' || (place === 'tagged' && !isDefault(value[name], fallback))),
  );
  return Object.fromEntries(
    present.map(({ name, type }) => [name, converted(value[name], type, conversions)]),
  );
}

function converted(value: unknown, type: TypePlan, conversions: Conversions): unknown {
  if (value === null) return null;
  if (type.kind === 'array')
    return (value as unknown[]).map((item) => converted(item, type.element, conversions));
  if (type.kind === 'struct') return convertedFields(value as Fields, type.struct, conversions);
  return conversions[type.scalar]?.(value as never) ?? value;
}

function planOf(message: string, version: number): StructPlan {
  const plan = planMessage(message, version);
  if (plan === undefined)
    throw new LibraryUnsupported(`${message} v${version}`, 'the reference has no such message');
  return plan;
}

export const messageOperations: LibraryFunctions = {
  'message.decode': ({ message, version, bytes }) => {
    const plan = planOf(message, version);
    const { value } = messageCodec(message, version)!.decode(Uint8Array.fromBase64(bytes));
    return { value: convertedFields(value as Fields, plan, toJson) };
  },
  'message.encode': ({ message, version, value }) => {
    const fields = convertedFields(value, planOf(message, version), fromJson);
    return { bytes: messageCodec(message, version)!.encode(fields).toBase64() };
  },
};
