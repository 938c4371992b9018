namespace Raft.Actors.Store;

/// <summary>The leases in an image.</summary>
/// <param name="Term">The term of the last command.</param>
/// <param name="TermSinceMs">No lease counts its TTL from an earlier time of the cluster's clock.</param>
/// <param name="Leases">The leases, in any order.</param>
internal sealed record LeaseImage(long Term, long TermSinceMs, IReadOnlyList<StoredLease> Leases)
{
    /// <summary>No leases.</summary>
    public static LeaseImage Empty { get; } = new(0, 0, []);

    /// <summary>Writes the leases in the format of images, in the order of their ids.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        writer.Write7BitEncodedInt64(Term);
        writer.Write7BitEncodedInt64(TermSinceMs);
        writer.Write7BitEncodedInt64(Leases.Count);
        foreach (var lease in Leases.OrderBy(lease => lease.Id))
        {
            writer.Write7BitEncodedInt64(lease.Id);
            writer.Write7BitEncodedInt64(lease.TimeToLiveMs);
            writer.Write7BitEncodedInt64(lease.RenewedMs);
            writer.Write(lease.IsOwn);
        }
    }

    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static LeaseImage Read(ItemReader reader)
    {
        var (term, sinceMs) = (reader.Number(), reader.Number());
        var leases = new List<StoredLease>();
        for (var left = reader.Number(); left > 0; left--)
            leases.Add(new StoredLease(reader.Id(), reader.Number(), reader.Number(), reader.Flag()));
        return new LeaseImage(term, sinceMs, leases);
    }
}
