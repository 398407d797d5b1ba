# Deletes groups without members. 3 adds a message to each error.
api 42 DeleteGroups versions 0-3 flexible 2+

request
  groupsNames  []string

response
  throttleTimeMs  int32
  results         []Group
    groupId       string
    errorCode     int16
    errorMessage  string?  3+ = null ignorable
