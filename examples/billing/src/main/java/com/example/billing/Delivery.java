package com.example.billing;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.UUID;

/** An entry of the audit log: one call of the webhook. A payment can have several. */
@Entity
@Table(name = "deliveries")
class Delivery {
    @Id
    @GeneratedValue
    private UUID id;

    private String payment;
    private String customer;
    private long cents;

    protected Delivery() {}

    Delivery(String payment, String customer, long cents) {
        this.payment = payment;
        this.customer = customer;
        this.cents = cents;
    }
}
