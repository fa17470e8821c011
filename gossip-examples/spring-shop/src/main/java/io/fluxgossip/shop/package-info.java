/** A Spring Boot shop that runs as several instances. */
@NullMarked
package io.fluxgossip.shop;

import org.jspecify.annotations.NullMarked;
