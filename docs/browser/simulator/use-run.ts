/** Keeps a run in its worker and its latest view, and lets time pass while it plays. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Command } from '../../simulator/commands.ts';
import type { SessionView } from '../../simulator/model/session.ts';
import { type Connection, connect } from './connection.ts';
import type { Start } from './run-link.ts';

export interface Run {
  /** `undefined` while the cluster starts. */
  readonly view: SessionView | undefined;
  readonly failure: string | undefined;
  readonly isPlaying: boolean;
  /** `step`: until the step of the scenario has ended. */
  play(how: 'on' | 'step' | 'off'): void;
  /** Returns the fields of a message, if the command asked for them. */
  send(command: Command): Promise<string | undefined>;
}

/** Real milliseconds between two frames. */
const FRAME_MS = 50;

export function useRun(start: Start, mutant: string | undefined): Run {
  const connection = useRef<Connection | undefined>(undefined);
  const [view, setView] = useState<SessionView | undefined>(undefined);
  const [failure, setFailure] = useState<string | undefined>(undefined);
  const [playing, play] = useState<'on' | 'step' | 'off'>('off');

  const send = async (command: Command): Promise<string | undefined> => {
    const asked = connection.current!;
    const answer = await asked.ask(command);
    if (asked !== connection.current) return undefined;
    if ('failure' in answer) return void setFailure(answer.failure);
    setView(answer.view);
    return answer.fields;
  };

  useEffect(() => {
    const opened = connect(mutant ?? 'reference');
    connection.current = opened;
    setView(undefined);
    setFailure(undefined);
    play('off');
    void send({ do: 'open', scenario: start.scenario, actions: start.actions, untilMs: start.untilMs });
    return opened.close;
  }, [start, mutant]);

  const goesOn = playing === 'on' || (playing === 'step' && view?.isInStep === true);
  const isPlaying = goesOn && view?.isOver === false && failure === undefined;
  useEffect(() => {
    const timer = isPlaying ? setTimeout(() => void send({ do: 'frame' }), FRAME_MS) : undefined;
    return () => clearTimeout(timer);
  }, [isPlaying, view]);

  return { view, failure, isPlaying, play, send };
}
