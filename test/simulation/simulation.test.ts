// Runs most scenarios. The slow ones have their own test files, which run in parallel.
import './scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios(['S13']);
