// Runs the scenarios with large clusters.
import './swarm-scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios(['S54b']);
