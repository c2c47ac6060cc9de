import { strict as assert } from "node:assert";
import { longestGap } from "../../../ha/drill/probes/answers";
import { endedRequests } from "../../../lab/probes/requests";

describe("requests of the lab's clients", () => {
  // Two lines that Vegeta 12.13.0 wrote for a server that answered the first request and closed the connection of the second.
  const lines = [
    String.raw`{"attack":"","seq":0,"code":200,"timestamp":"2026-12-21T17:40:00.25Z","latency":1500000,"bytes_out":0,"bytes_in":0,"error":"","body":null,"method":"GET","url":"http://127.0.0.1:9444/","headers":{}}`,
    String.raw`{"attack":"","seq":6,"code":0,"timestamp":"2026-12-21T17:40:00.5Z","latency":500000000,"bytes_out":0,"bytes_in":0,"error":"Get \"http://127.0.0.1:9444/\": EOF","body":null,"method":"GET","url":"http://127.0.0.1:9444/","headers":null}`,
  ];

  it("have a status, a start, an end and the reason of a failure", () => {
    const [answered, failed] = endedRequests(lines);
    const url = "http://127.0.0.1:9444/";
    const second = Date.parse("2026-12-21T17:40:00Z") / 1000;
    assert.deepEqual(answered, { status: 200, start: second + 0.25, end: second + 0.2515, error: "" });
    assert.deepEqual(failed, {
      status: 0,
      start: second + 0.5,
      end: second + 1,
      error: `Get "${url}": EOF`,
    });
  });

  it("have a longest gap, whatever their order", () => {
    assert.equal(longestGap([5, 1, 2.5, 2]), 2.5);
    assert.equal(longestGap([]), 0);
  });
});
