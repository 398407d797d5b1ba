# Changes single configuration values (KIP-339). Operations: 0 set, 1 delete, 2 append to a list, 3 subtract from it.
api 44 IncrementalAlterConfigs versions 0-1 flexible 1+ onController

request
  resources            []Resource
    resourceType       int8
    resourceName       string
    configs            []Config
      name             string
      configOperation  int8
      value            string?
  validateOnly         bool

response
  throttleTimeMs  int32
  responses       []Resource
    errorCode     int16
    errorMessage  string?
    resourceType  int8
    resourceName  string
