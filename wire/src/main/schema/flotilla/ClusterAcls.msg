# Adds or removes one ACL; the numbers are those of CreateAcls.
data ClusterAclRecord versions 0 flexible 0+
  removed         bool
  resourceType    int8
  resourceName    string
  patternType     int8
  principal       string
  host            string
  operation       int8
  permissionType  int8
  mirrorLink      string? = null tag 0   # the link that copied it, and may remove it
