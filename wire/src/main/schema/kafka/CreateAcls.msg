# Adds ACLs (KIP-140).
api 30 CreateAcls versions 1-3 flexible 2+ onController

request
  creations              []Creation
    resourceType         int8
    resourceName         string
    resourcePatternType  int8     = 3
    principal            string
    host                 string
    operation            int8
    permissionType       int8

response
  throttleTimeMs         int32
  results                []Result
    errorCode            int16
    errorMessage         string?
