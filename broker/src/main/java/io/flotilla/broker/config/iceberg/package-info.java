/** The settings of Iceberg topics. They are in the broker because it checks them and holds records back, also without the module. */
@NullMarked
package io.flotilla.broker.config.iceberg;

import org.jspecify.annotations.NullMarked;
