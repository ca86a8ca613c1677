// Runs the scenarios about Kubernetes.
import './k3s-scenarios.ts';
import { testScenarios } from './seed-suite.ts';

testScenarios(['S60d']);
