# Changes finalized feature levels (KIP-584). 1 adds dry runs and upgrade types (KIP-778); 2 answers for all updates at once.
api 57 UpdateFeatures versions 0-2 flexible 0+ onController

request
  timeoutMs          int32     = 60000
  featureUpdates     []Update
    feature          string
    maxVersionLevel  int16
    allowDowngrade   bool      0
    upgradeType      int8      1+ = 1   # 1 upgrade, 2 safe downgrade, 3 unsafe downgrade
  validateOnly       bool      1+

response
  throttleTimeMs     int32
  errorCode          int16
  errorMessage       string?
  results            []Result  0-1 ignorable
    feature          string
    errorCode        int16
    errorMessage     string?
