# Creates topics. 4 leaves partitions and replication factor to the broker as -1; 5 answers with configurations, 7
# with ids.
api 19 CreateTopics versions 2-7 flexible 5+ onController

request
  topics               []Topic
    name               string
    numPartitions      int32  # -1 with assignments, or for the default
    replicationFactor  int16  # -1 with assignments, or for the default
    assignments        []Assignment
      partitionIndex   int32
      brokerIds        []int32
    configs            []Config
      name             string
      value            string?
  timeoutMs            int32         = 60000
  validateOnly         bool

response
  throttleTimeMs          int32
  topics                  []Topic
    name                  string
    topicId               uuid       7+ ignorable
    errorCode             int16
    errorMessage          string?
    topicConfigErrorCode  int16      5+ tag 0 ignorable
    numPartitions         int32      5+ = -1 ignorable
    replicationFactor     int16      5+ = -1 ignorable
    configs               []Config?  5+ ignorable
      name                string
      value               string?
      readOnly            bool
      configSource        int8          = -1
      isSensitive         bool
