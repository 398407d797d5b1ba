# Sets and removes quotas (KIP-546).
api 49 AlterClientQuotas versions 0-1 flexible 1+ onController

request
  entries         []Entry
    entity        []Entity
      entityType  string
      entityName  string?   # null for the default
    ops           []Op
      key         string
      value       float64
      remove      bool
  validateOnly    bool

response
  throttleTimeMs  int32
  entries         []Entry
    errorCode     int16
    errorMessage  string?
    entity        []Entity
      entityType  string
      entityName  string?
