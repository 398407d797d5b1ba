# What a broker can do, asked before anything else. A broker answers a version it does not know in version 0, with
# error 35 and its own versions (KIP-511); the response header never is flexible, for who asks cannot know yet what
# the broker speaks. 4 lets a feature's lowest version be 0 (KAFKA-17011). 5 names the broker that the client
# expects (KIP-1242).
api 18 ApiVersions versions 0-5 flexible 3+

request
  clientSoftwareName     string   3+ ignorable
  clientSoftwareVersion  string   3+ ignorable
  clusterId              string?  5+ = null ignorable
  nodeId                 int32    5+ = -1 ignorable

response
  errorCode               int16
  apiKeys                 []ApiVersion
    apiKey                int16
    minVersion            int16
    maxVersion            int16
  throttleTimeMs          int32               1+ ignorable
  supportedFeatures       []SupportedFeature  3+ tag 0 ignorable
    name                  string
    minVersion            int16
    maxVersion            int16
  finalizedFeaturesEpoch  int64               3+ = -1 tag 1 ignorable
  finalizedFeatures       []FinalizedFeature  3+ tag 2 ignorable
    name                  string
    maxVersionLevel       int16
    minVersionLevel       int16
  zkMigrationReady        bool                3+ tag 3 ignorable
