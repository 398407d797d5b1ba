/** The object store on Azure Blob Storage. Only this module knows Microsoft's SDK; a broker finds {@link io.flotilla.azure.AzureStores} as a service. */
@NullMarked
package io.flotilla.azure;

import org.jspecify.annotations.NullMarked;
