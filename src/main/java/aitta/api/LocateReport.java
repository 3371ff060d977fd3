package aitta.api;

import java.util.List;

/**
 * The position of a key on the ring and the nodes that store it, returned by {@code GET
 * /v1/cluster/locate}.
 *
 * @param hash the MD5 hash of the bucket name, a zero byte and the key, as 32 hexadecimal digits
 * @param standIns the fallback nodes that a sloppy quorum write would currently use
 */
public record LocateReport(String hash, int range, List<String> owners, List<String> standIns) {
  public LocateReport {
    owners = List.copyOf(owners);
    standIns = List.copyOf(standIns);
  }
}
