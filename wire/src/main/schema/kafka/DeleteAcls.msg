# Removes the ACLs that match filters (KIP-140).
api 31 DeleteAcls versions 1-3 flexible 2+ onController

request
  filters               []Filter
    resourceTypeFilter  int8
    resourceNameFilter  string?
    patternTypeFilter   int8     = 3
    principalFilter     string?
    hostFilter          string?
    operation           int8
    permissionType      int8

response
  throttleTimeMs        int32
  filterResults         []FilterResult
    errorCode           int16
    errorMessage        string?
    matchingAcls        []MatchingAcl
      errorCode         int16
      errorMessage      string?
      resourceType      int8
      resourceName      string
      patternType       int8     = 3
      principal         string
      host              string
      operation         int8
      permissionType    int8
