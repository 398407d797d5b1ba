/** What the three schema formats have in common. */
@NullMarked
package io.flotilla.schemas.model;

import org.jspecify.annotations.NullMarked;
