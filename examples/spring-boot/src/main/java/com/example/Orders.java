package com.example;

import io.pharos.spring.PharosTemplate;
import jakarta.validation.constraints.NotBlank;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Stores each order in the database and sends it to the topic {@code orders}. Both happen, or neither. */
@RestController
class Orders {
    private final PharosTemplate pharos;
    private final JdbcTemplate database;

    record Order(@NotBlank String id) {}

    Orders(PharosTemplate pharos, JdbcTemplate database) {
        this.pharos = pharos;
        this.database = database;
    }

    @PostMapping("/orders/{id}")
    @Transactional
    String place(@PathVariable String id) {
        database.update("INSERT INTO orders (id) VALUES (?)", id);
        return pharos.sendInTransaction(pharos.message("orders", new Order(id)).withIdempotencyKey(id))
                .messageId();
    }

    @ExceptionHandler(DuplicateKeyException.class)
    @ResponseStatus(HttpStatus.CONFLICT)
    String alreadyPlaced() {
        return "the order exists";
    }
}
