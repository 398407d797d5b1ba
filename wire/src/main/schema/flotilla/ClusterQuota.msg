# Sets or removes one quota of one entity in the cluster metadata.
# Each name is null if the entity does not have that type, and empty for the type's default.
data ClusterQuotaRecord versions 0 flexible 0+
  user      string?
  clientId  string?
  ip        string?
  key       string
  value     float64
  remove    bool
