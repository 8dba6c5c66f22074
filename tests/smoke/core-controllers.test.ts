import { testCoreMechanisms } from './core-mechanisms.ts';

await testCoreMechanisms('controllers');
