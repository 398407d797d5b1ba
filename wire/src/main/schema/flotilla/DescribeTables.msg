# The Iceberg tables of the topics whose partition 0 this broker leads. A number that is unknown is -1.
api 32125 DescribeTables versions 0 flexible 0+ forCommands
request
  topic            string   # empty: all
response
  errorCode        int16
  tables           []Table  # only of topics that the sender may read, or whose settings it may describe
    topic          string
    table          string   # NAMESPACE.NAME
    lagRecords     int64    # stable offsets that the table lacked after the last commit
    lagMs          int64    # the table has every stable record that is older
    skippedOffsets int64    # deleted before the table got them
    gapAgeMs       int64    # since it last skipped any
    problem        string   # why it is delayed; empty if it is not
    errorRows      int64 = -1 tag 0  # exported with _error set
    errorAgeMs     int64 = -1 tag 1  # since it last got any
    upkeepProblem  string tag 2      # why its upkeep is delayed; empty if it is not
