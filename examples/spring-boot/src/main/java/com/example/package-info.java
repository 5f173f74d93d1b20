/** A Spring Boot application that places orders in transactions and ships them. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
