/** The clients of a soak. Each {@link io.flotilla.itests.soak.load.Load} uses one feature, and checks what it gets as it goes. */
package io.flotilla.itests.soak.load;
