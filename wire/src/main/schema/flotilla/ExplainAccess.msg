# Says who the sender is, or whether a principal has a right and why. The numbers are those of CreateAcls.
api 32110 ExplainAccess versions 0 flexible 0+ forCommands

request
  principal        string? = null   # null: the sender, with the groups of its login
  groups           []string         # of a named principal
  host             string? = null   # null: the sender's address
  operation        int8
  resourceType     int8
  resourceName     string? = null   # null asks for no decision, and needs no right
  groupsUnknown    bool tag 0       # the named user has a token without the groups claim

response
  errorCode        int16
  errorMessage     string? = null
  principal        string
  groups           []string
  host             string
  groupsProblem    string? = null   # why ACLs for groups have no effect; null if they have
  allowed          bool
  reason           string           # SUPER_USER, ACL, NO_MATCH, UNPROTECTED or NOT_LOADED
  decidedBy        string? = null   # the entry of super.users, or the principal of the ACL
  aclResourceName  string? = null   # null unless an ACL decides
  aclPatternType   int8
  aclHost          string
  aclOperation     int8
  groupsUnknown    bool tag 0       # every group's denial applies
