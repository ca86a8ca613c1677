# The rules of "buf lint". A method may return the resource itself, such as Leader, as in Google's API guide (AIP-131).
version: v2
lint:
  use: [STANDARD]
  except: [RPC_REQUEST_RESPONSE_UNIQUE, RPC_RESPONSE_STANDARD_NAME]
