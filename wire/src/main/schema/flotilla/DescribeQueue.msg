# What a share group's unfinished records are doing. Any broker answers, for the topics that the sender may describe.
api 32064 DescribeQueue versions 0 flexible 0+ forCommands

request
  groupId  string

response
  errorCode   int16
  partitions  []Partition      # those with a start offset whose leader answered; the five counts add up to the lag
    topic              string
    partition          int32
    ready              int64   # due for delivery
    inFlight           int64   # locked by a member
    backingOff         int64   # waiting for a redelivery
    delayed            int64   # waiting for share.delivery.delay.ms
    undeliverable      int64   # rejected or out of deliveries, and not yet in the dead-letter topic
    oldestAgeMs        int64   # of the first unfinished batch; -1 if there is none
    locksFull          bool    # share.partition.max.record.locks keeps new records back
    retentionTooShort  bool    # retention.ms may delete records before their delay ends
    expiredLocks       int64 tag 0  # since the last five minutes without an expiry
