// Original file: proto/clusteros/v1/user.proto


export interface User {
  'name'?: (string);
  'uid'?: (number);
  'home'?: (string);
  'shell'?: (string);
  'groups'?: readonly (string)[];
  'sshKeys'?: readonly (string)[];
  'shares'?: (number);
  'maxJobs'?: (number);
  'maxCores'?: (number);
  'maxGpus'?: (number);
  'quota'?: (string);
  'renumberIn'?: readonly (string)[];
  'expires'?: (string);
  '_uid'?: "uid";
  '_home'?: "home";
  '_shell'?: "shell";
  '_shares'?: "shares";
  '_maxJobs'?: "maxJobs";
  '_maxCores'?: "maxCores";
  '_maxGpus'?: "maxGpus";
  '_quota'?: "quota";
  '_expires'?: "expires";
}

export interface User__Output {
  'name': (string);
  'uid'?: (number);
  'home'?: (string);
  'shell'?: (string);
  'groups': (string)[];
  'sshKeys': (string)[];
  'shares'?: (number);
  'maxJobs'?: (number);
  'maxCores'?: (number);
  'maxGpus'?: (number);
  'quota'?: (string);
  'renumberIn': (string)[];
  'expires'?: (string);
  '_uid'?: "uid";
  '_home'?: "home";
  '_shell'?: "shell";
  '_shares'?: "shares";
  '_maxJobs'?: "maxJobs";
  '_maxCores'?: "maxCores";
  '_maxGpus'?: "maxGpus";
  '_quota'?: "quota";
  '_expires'?: "expires";
}
