import { majorities } from './models/majorities.ts';
import { fixedCase } from './scenarios/model-case.ts';

export default fixedCase(majorities, {
  // The former controller has the longer but older log, and must lose the vote.
  'older-log': [
    { do: 'leave-controller', how: 'pause' },
    { do: 'leave-two', how: 'kill', without: 'controller' },
    { do: 'leave-two', how: 'kill', without: 'controller' },
  ],
  // A controller that has lost its majority is needed for the next one.
  'needed-again': [
    { do: 'leave-controller', how: 'kill' },
    { do: 'leave-two', how: 'kill', without: 'last' },
    { do: 'leave-two', how: 'pause', without: 'controller' },
  ],
});
