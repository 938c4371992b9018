using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>What the members have reported about their releases in the present term.</summary>
internal sealed class MemberReleases(INodeState node, TableEngine tables)
{
    private readonly Dictionary<NodeId, Heard> _members = [];
    private (TableSchema? Stage, KnownNames Names) _own;
    private (Shape? Catalog, byte[] Bytes) _ownReport;
    private long _term;

    /// <summary>The names that this node's release knows.</summary>
    public KnownNames Own
    {
        get
        {
            if (tables.Binding.Schema is var stage && !ReferenceEquals(stage, _own.Stage))
                _own = (stage, KnownNames.Of(stage.Root));
            return _own.Names;
        }
    }

    /// <summary>See <see cref="CatalogReplies.RankOf"/>.</summary>
    public int OwnRank => RankIn(OwnReport.Span)!.Value;

    /// <summary>The report of these names. The rank follows in three bytes, which version 0.8.0 passes over.</summary>
    public ReadOnlyMemory<byte> OwnReport
    {
        get
        {
            if (tables.Binding.Catalog.Root is var catalog && !ReferenceEquals(catalog, _ownReport.Catalog))
            {
                var rank = CatalogReplies.RankOf(catalog, tables.Schema.Replies);
                _ownReport = (catalog, [.. Own.ReportFor(catalog), (byte)(rank >> 16), (byte)(rank >> 8), (byte)rank]);
            }

            return _ownReport.Bytes;
        }
    }

    public void Add(Received received)
    {
        if (_term != node.Ledger.Term || _members.Count > MemberRules.MaxMembers)
            _members.Clear();
        _term = node.Ledger.Term;
        if (!node.Ledger.Configuration.IsMember(received.From))
            return;
        if (!_members.TryGetValue(received.From, out var member))
            _members[received.From] = member = new();
        member.StepsHash = received.MachineReport;
        if (received.Message is AppendReply && member.Report?.AsSpan().SequenceEqual(received.Knowledge.Span) != true)
            (member.Report, member.ReadWith) = (received.Knowledge.ToArray(), null);
    }

    /// <summary>See <see cref="TableWatch.Report"/>.</summary>
    public int StepsHashOf(NodeId member) => Of(member)?.StepsHash ?? 0;

    /// <summary>Whether a member has replied to this leader.</summary>
    public bool HasReplied(NodeId member) => Of(member)?.Report is not null;

    /// <summary>The names that a member knows; null if it has not said so.</summary>
    public KnownNames? NamesOf(NodeId member)
    {
        if (Of(member) is not { Report: { } report } heard || KnownNames.SumIn(report) is not { } sum)
            return null;
        var catalog = tables.Binding.Catalog.Root;
        if (heard.Names?.Sum != sum && !ReferenceEquals(heard.ReadWith, catalog))
            (heard.Names, heard.ReadWith) = (sum == Own.Sum ? Own : KnownNames.Read(report, catalog), catalog);
        return heard.Names;
    }

    /// <summary>The rank of a member's replies; null if it has not said so.</summary>
    public int? RankOf(NodeId member) => RankIn(Of(member)?.Report);

    private static int? RankIn(ReadOnlySpan<byte> report) =>
        report.Length % sizeof(uint) == 3 ? (report[^3] << 16) | (report[^2] << 8) | report[^1] : null;

    private Heard? Of(NodeId member) => _term == node.Ledger.Term ? _members.GetValueOrDefault(member) : null;

    private sealed class Heard
    {
        public int StepsHash { get; set; }

        public byte[]? Report { get; set; }

        /// <summary>The catalog with which the report was last read, or null.</summary>
        public Shape? ReadWith { get; set; }

        public KnownNames? Names { get; set; }
    }
}
