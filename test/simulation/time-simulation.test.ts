// Runs the scenarios in which the wall clocks jump, or an operation reaches its time limit.
import './clock-scenarios.ts';
import './limit-scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios();
