await orders.publishBatch([
  { topic: "created", payload: { id: 7 } },
  { topic: "paid", payload: { id: 7 }, key: "ann" },
]);
