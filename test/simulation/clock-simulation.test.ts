// Runs the scenarios in which the wall clocks jump.
import './clock-scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios();
