// Original file: proto/clusteros/v1/backup.proto


export interface SetRepositoryRequest {
  'repository'?: (string);
  'member'?: (string);
  'at'?: (string);
  'password'?: (string);
  'environment'?: (string);
  'sshKey'?: (string);
  'dryRun'?: (boolean);
  'force'?: (boolean);
  'forRestore'?: (boolean);
  'automatic'?: (boolean);
  '_member'?: "member";
  '_at'?: "at";
  '_password'?: "password";
  '_environment'?: "environment";
  '_sshKey'?: "sshKey";
}

export interface SetRepositoryRequest__Output {
  'repository': (string);
  'member'?: (string);
  'at'?: (string);
  'password'?: (string);
  'environment'?: (string);
  'sshKey'?: (string);
  'dryRun': (boolean);
  'force': (boolean);
  'forRestore': (boolean);
  'automatic': (boolean);
  '_member'?: "member";
  '_at'?: "at";
  '_password'?: "password";
  '_environment'?: "environment";
  '_sshKey'?: "sshKey";
}
