name: Bug, or a report from a real cluster
description: Something does not work, or you have run ClusterOS on hardware that we could not test.
body:
  - type: textarea
    id: what
    attributes:
      label: What did you do, and what happened?
      description: Include the command and its output. Leave out the value of CLUSTER_TICKET and all keys.
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: The output of `clusterctl doctor test`
      description: Run it as root on a machine of the cluster. It takes up to two minutes, and contains no secrets. If the agent does not start, paste `node-agent doctor` instead.
      render: text
    validations:
      required: true
