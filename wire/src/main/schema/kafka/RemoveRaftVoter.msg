# Takes a voter out of the metadata group (KIP-853).
api 81 RemoveRaftVoter versions 0 flexible 0+ onController

request
  clusterId         string?
  voterId           int32
  voterDirectoryId  uuid

response
  throttleTimeMs  int32
  errorCode       int16
  errorMessage    string?
