CREATE TABLE orders (
  id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  customer varchar(100) NOT NULL,
  cents    bigint NOT NULL
);

CREATE TABLE totals (
  customer varchar(100) PRIMARY KEY,
  cents    bigint NOT NULL
);
