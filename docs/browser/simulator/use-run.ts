/** Keeps a run in its worker and its latest view, and lets time pass while it plays. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Command } from '../../simulator/commands.ts';
import type { SessionView } from '../../simulator/model/session.ts';
import { type Connection, connect } from './connection.ts';
import type { Start } from './run-link.ts';

/** `step`: until the current step has ended. `tour`: all steps, one after the other. */
type Playing = 'on' | 'step' | 'tour' | 'off';

export interface Run {
  /** `undefined` while the cluster starts. */
  readonly view: SessionView | undefined;
  readonly failure: string | undefined;
  readonly isPlaying: boolean;
  readonly isTouring: boolean;
  readonly speed: number;
  setSpeed(speed: number): void;
  play(how: Playing): void;
  /** Goes to the end of a step, or with 0 to the start. The reader's own actions up to there are repeated. */
  goTo(step: number): void;
  /** Returns the fields of a message, if the command asked for them. */
  send(command: Command): Promise<string | undefined>;
}

/** Real milliseconds between two frames. */
const FRAME_MS = 50;
/** Real milliseconds in which a tour shows the end of a step. */
const READING_MS = 2_500;

export function useRun(start: Start, mutant: string | undefined, tours: boolean): Run {
  const connection = useRef<Connection | undefined>(undefined);
  const [view, setView] = useState<SessionView | undefined>(undefined);
  const [failure, setFailure] = useState<string | undefined>(undefined);
  const [playing, play] = useState<Playing>('off');
  const [speed, setSpeed] = useState(1);

  const send = async (command: Command): Promise<string | undefined> => {
    const asked = connection.current!;
    const answer = await asked.ask(command);
    if (asked !== connection.current) return undefined;
    if ('failure' in answer) return void setFailure(answer.failure);
    setView(answer.view);
    return answer.fields;
  };

  // Before the next paint, so that the controls of the former run cannot be used.
  useLayoutEffect(() => {
    const opened = connect(mutant ?? 'reference');
    connection.current = opened;
    setView(undefined);
    setFailure(undefined);
    play(tours ? 'tour' : 'off');
    const { scenario, actions, untilMs, step } = start;
    void send({ do: 'open', scenario, actions, untilMs, ...(step !== undefined && { step }) });
    return opened.close;
  }, [start, mutant]);

  const goTo = (step: number): void => {
    const { actions } = view!;
    const later = actions.filter(({ action }) => action[0] === 'next')[step];
    const kept = step === 0 ? [] : actions.slice(0, later && actions.indexOf(later));
    play('off');
    void send({ do: 'open', scenario: start.scenario, actions: kept, untilMs: 0, step });
  };

  const isTouring = playing === 'tour' && view?.outcome === undefined;
  const goesOn = playing === 'on' || isTouring || (playing === 'step' && view?.isInStep === true);
  const isPlaying = goesOn && view?.isOver === false && failure === undefined;
  useEffect(() => {
    if (!isPlaying) return undefined;
    const timer =
      isTouring && !view.isInStep
        ? setTimeout(() => void send({ do: 'act', action: ['next'] }), view.steps === 0 ? 0 : READING_MS)
        : setTimeout(() => void send({ do: 'frame' }), FRAME_MS / speed);
    return () => clearTimeout(timer);
  }, [isPlaying, view]);

  return { view, failure, isPlaying, isTouring, speed, setSpeed, play, goTo, send };
}
