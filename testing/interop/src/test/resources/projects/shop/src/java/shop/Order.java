package shop;

import java.time.Instant;
import java.time.Month;

record Order(String sender, Month deliveryMonth, Instant placedAt, Address address) {
    /** It has only a constructor, so a mapper needs the names of the parameters. */
    static final class Address {
        private final String streetName;
        private final int number;

        public Address(String streetName, int number) {
            this.streetName = streetName;
            this.number = number;
        }

        public String getStreetName() {
            return streetName;
        }

        public int getNumber() {
            return number;
        }

        @Override
        public String toString() {
            return streetName + " " + number;
        }
    }
}
