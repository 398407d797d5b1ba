package io.flotilla.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;

/**
 * Twice writes 100 records to {@code spark-in} as a batch, then copies what is new to {@code spark-out}, in upper case, with a streaming
 * query. The second query starts from the first one's checkpoint, in the working directory.
 */
public final class SparkCopy {
    private SparkCopy() {}

    /** Argument: a file of client properties. */
    public static void main(String[] arguments) throws Exception {
        Map<String, String> options = options(arguments[0]);
        try (SparkSession spark = session()) {
            for (int first : new int[] {0, 100}) {
                spark.range(first, first + 100)
                        .selectExpr("string(id) AS key", "concat('value', id) AS value")
                        .write()
                        .format("kafka")
                        .options(options)
                        .option("topic", "spark-in")
                        .save();
                System.out.println("copied " + copyNewRecords(spark, options));
            }
        }
    }

    static Map<String, String> options(String file) throws Exception {
        Properties connection = new Properties();
        try (var in = Files.newInputStream(Path.of(file))) {
            connection.load(in);
        }
        Map<String, String> options = new HashMap<>();
        connection.forEach((name, value) -> options.put("kafka." + name, (String) value));
        return options;
    }

    static SparkSession session() {
        return SparkSession.builder()
                .master("local[2]")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.ui.enabled", false)
                .config("spark.log.level", "WARN")
                .getOrCreate();
    }

    private static long copyNewRecords(SparkSession spark, Map<String, String> options) throws Exception {
        StreamingQuery query = spark.readStream()
                .format("kafka")
                .options(options)
                .option("subscribe", "spark-in")
                .option("startingOffsets", "earliest")
                .option("maxOffsetsPerTrigger", 60)
                .load()
                .selectExpr("key", "upper(string(value)) AS value")
                .writeStream()
                .format("kafka")
                .options(options)
                .option("topic", "spark-out")
                .option("checkpointLocation", "checkpoint")
                .trigger(Trigger.AvailableNow())
                .start();
        query.awaitTermination();
        return Arrays.stream(query.recentProgress())
                .mapToLong(progress -> progress.numInputRows())
                .sum();
    }
}
