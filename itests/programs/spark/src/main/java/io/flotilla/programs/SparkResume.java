package io.flotilla.programs;

import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

/** Prints the partition, offset and value of each committed record that follows the checkpoint in the working directory. */
public final class SparkResume {
    private SparkResume() {}

    /** Arguments: a file of client properties, and a topic. */
    public static void main(String[] arguments) throws Exception {
        VoidFunction2<Dataset<Row>, Long> print =
                (batch, id) -> batch.collectAsList().forEach(row -> System.out.println(row.mkString(" ")));
        try (SparkSession spark = SparkCopy.session()) {
            spark.readStream()
                    .format("kafka")
                    .options(SparkCopy.options(arguments[0]))
                    .option("kafka.isolation.level", "read_committed")
                    .option("subscribe", arguments[1])
                    .option("startingOffsets", "earliest")
                    .load()
                    .selectExpr("partition", "offset", "string(value)")
                    .writeStream()
                    .foreachBatch(print)
                    .option("checkpointLocation", "checkpoint")
                    .trigger(Trigger.AvailableNow())
                    .start()
                    .awaitTermination();
        }
    }
}
