package io.flotilla.iceberg.catalog;

import static org.apache.iceberg.TableProperties.OBJECT_STORE_ENABLED;
import static org.apache.iceberg.TableProperties.WRITE_DATA_LOCATION;
import static org.apache.iceberg.TableProperties.WRITE_METADATA_LOCATION;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.aws.s3.S3FileIO;
import org.apache.iceberg.aws.s3.S3FileIOProperties;
import org.apache.iceberg.util.LocationUtil;

/** Checks that the brokers can write a table's files where its readers look for them. */
final class TableLocations {
    private TableLocations() {}

    /** Throws {@link IllegalStateException} with advice if they cannot. */
    static void check(Table table) {
        Map<String, String> properties = table.properties();
        String location = LocationUtil.stripTrailingSlash(table.location());
        if (table.io() instanceof S3FileIO io) {
            String endpoint = io.properties().getOrDefault(S3FileIOProperties.ENDPOINT, "");
            for (String name : List.of(WRITE_DATA_LOCATION, WRITE_METADATA_LOCATION)) {
                String path = properties.getOrDefault(name, location);
                if (!isServedBy(endpoint, path)) {
                    throw new IllegalStateException("The table's " + (properties.containsKey(name) ? name : "location")
                            + " is " + path + ", but Flotilla writes only to S3. Give it an s3:// location");
                }
            }
        }
        if (Boolean.parseBoolean(properties.get(OBJECT_STORE_ENABLED))
                && !properties.getOrDefault(WRITE_DATA_LOCATION, location).startsWith(location)) {
            throw new IllegalStateException(
                    "The table combines " + OBJECT_STORE_ENABLED + " with a " + WRITE_DATA_LOCATION
                            + " outside its location, which needs Hadoop. Unset one of the two properties");
        }
    }

    /** Iceberg's S3 client ignores the scheme. That is right only if the endpoint is that scheme's own, as in oss-REGION.aliyuncs.com. */
    static boolean isServedBy(String endpoint, String location) {
        String scheme =
                location.substring(0, Math.max(0, location.indexOf("://"))).toLowerCase(Locale.ROOT);
        return switch (scheme) {
            case "s3", "s3a", "s3n" -> true;
            case "gs" -> endpoint.contains(".googleapis.com");
            case "oss", "cos", "obs", "r2" -> endpoint.contains(scheme);
            default -> false;
        };
    }
}
