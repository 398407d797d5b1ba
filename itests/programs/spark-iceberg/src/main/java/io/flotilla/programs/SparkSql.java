package io.flotilla.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import org.apache.spark.sql.SparkSession;

/** Runs one SQL statement per line of input against an Iceberg REST catalog, and prints each row of the results as JSON. */
public final class SparkSql {
    private SparkSql() {}

    /** Arguments: the catalog's properties, as NAME=VALUE. */
    public static void main(String[] arguments) throws Exception {
        SparkSession.Builder builder = SparkSession.builder()
                .master("local[1]")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.ui.enabled", false)
                .config("spark.log.level", "WARN")
                .config("spark.sql.shuffle.partitions", 1)
                .config("spark.sql.defaultCatalog", "lake")
                .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
                .config("spark.sql.catalog.lake.type", "rest");
        for (String argument : arguments) {
            String[] property = argument.split("=", 2);
            builder.config("spark.sql.catalog.lake." + property[0], property[1]);
        }
        try (SparkSession spark = builder.getOrCreate()) {
            new BufferedReader(new InputStreamReader(System.in, UTF_8))
                    .lines()
                    .flatMap(statement -> spark.sql(statement).collectAsList().stream())
                    .forEach(row -> System.out.println(row.json()));
        }
    }
}
