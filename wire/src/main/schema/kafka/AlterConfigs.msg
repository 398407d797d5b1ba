# Replaces all configuration values of a resource: those not named fall back to their default.
api 33 AlterConfigs versions 0-2 flexible 2+ onController

request
  resources       []Resource
    resourceType  int8
    resourceName  string
    configs       []Config
      name        string
      value       string?
  validateOnly    bool

response
  throttleTimeMs  int32
  responses       []Resource
    errorCode     int16
    errorMessage  string?
    resourceType  int8
    resourceName  string
