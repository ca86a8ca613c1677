// Runs the scenarios about what status says.
import './status-scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios();
