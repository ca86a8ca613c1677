// Runs the scenarios about operations.
import './operations-scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios(['S102']);
