# Sets the start offsets of a share group without members, and creates the group if need be (KIP-932).
api 91 AlterShareGroupOffsets versions 0 flexible 0+

request
  groupId             string
  topics              []Topic
    topicName         string
    partitions        []Partition
      partitionIndex  int32
      startOffset     int64

response
  throttleTimeMs      int32
  errorCode           int16
  errorMessage        string?  = null
  responses           []Topic
    topicName         string
    topicId           uuid
    partitions        []Partition
      partitionIndex  int32
      errorCode       int16
      errorMessage    string?  = null
