// Runs the scenarios about the copies of the shared folders.
import './storage-scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios(['S91b', 'S96']);
