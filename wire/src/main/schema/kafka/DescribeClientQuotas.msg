# The quotas of the entities that match a filter (KIP-546).
api 48 DescribeClientQuotas versions 0-1 flexible 1+

request
  components      []Component
    entityType    string
    matchType     int8      # 0: this name, 1: the default, 2: any
    match         string?
  strict          bool      # excludes entities that have a type which no component names

response
  throttleTimeMs  int32
  errorCode       int16
  errorMessage    string?
  entries         []Entry?
    entity        []Entity
      entityType  string
      entityName  string?   # null for the default
    values        []Value
      key         string
      value       float64
