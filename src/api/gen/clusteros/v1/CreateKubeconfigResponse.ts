// Original file: proto/clusteros/v1/kubernetes.proto


export interface CreateKubeconfigResponse {
  'kubeconfig'?: (string);
  'member'?: (string);
  'user'?: (string);
}

export interface CreateKubeconfigResponse__Output {
  'kubeconfig': (string);
  'member': (string);
  'user': (string);
}
