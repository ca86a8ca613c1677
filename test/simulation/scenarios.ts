// Defines all scenarios except those about Kubernetes, which run as a separate test file.
import './bootstrap-scenarios.ts';
import './change-scenarios.ts';
import './disk-scenarios.ts';
import './election-scenarios.ts';
import './history-scenarios.ts';
import './hostile-scenarios.ts';
import './membership-scenarios.ts';
import './operator-scenarios.ts';
import './role-lease-scenarios.ts';
import './slurm-scenarios.ts';
import './swarm-scenarios.ts';
