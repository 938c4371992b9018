using System.Text;

namespace Raft.Actors.Machines;

/// <summary>Carries out the library's own commands on the leader: those of nodes, and those of operators.</summary>
internal sealed class TableRequests(TableRelease release, TableTransaction tables, long clockMs)
{
    private TableChore? _chore;

    /// <summary>Null in a trial, which has no log.</summary>
    public ILeaderInputs? Leader { get; init; }

    /// <inheritdoc cref="TableChore.Inputs"/>
    public JobInputs Jobs { get; init; }

    /// <summary>What the caller of the request gets.</summary>
    public ReadOnlyMemory<byte> Reply { get; private set; }

    /// <inheritdoc cref="TableChore.Thrown"/>
    public Exception? Thrown => _chore?.Thrown;

    private TableCatalog Catalog => tables.Catalog;

    private TableSchema Schema => tables.Binding.Schema;

    /// <summary>
    /// Returns what the log calls the request. For a proposal of any other kind it returns null, and the catalog then
    /// has the leader's release.
    /// </summary>
    /// <exception cref="CommandFailedException">The proposal is refused, and its changes must be dropped.</exception>
    public string? Run(ReadOnlyMemory<byte> proposal)
    {
        var request = TableMessages.ReadRequest(proposal);
        if (request is (TableRequestKind.Declare, var schema))
            return Declare(schema);
        SetDeclared(tables.Binding.WithOwnFacts, Schema);
        tables.Binding.CheckFits();
        HotReload.Check(Schema);
        UnfinishedFills.End(tables);
        MigrationCopy.In(release, tables)?.Adopt();
        switch (request)
        {
            case null:
                return ActivationRequest.Read(proposal) is { } order ? Activate(order) : null;
            case ((TableRequestKind.Chore or TableRequestKind.CleanUp) and var kind, _):
                _chore = new(release, tables, clockMs) { Inputs = Jobs };
                return _chore.Run(mayGrow: kind == TableRequestKind.Chore);
            case (TableRequestKind.CancelJob, var id):
                Reply = JobMessages.Write(new JobRecords(tables).End(JobMessages.IdIn(id), RaftJobState.Cancelled));
                return "a job is cancelled";
            case (TableRequestKind.DropIndex, var name):
                return DropIndex(IndexOf(name));
            case (TableRequestKind.RebuildIndex, var name):
                return RebuildIndex(IndexOf(name));
            case (TableRequestKind.Correct, var body):
                var corrector = new Corrector(release, tables, CorrectionOrder.Read(body), Leader?.History, clockMs);
                Reply = corrector.Run();
                return corrector.Name;
            case (TableRequestKind.Audit, _):
                return RowAudit.Name;
            case (TableRequestKind.AcceptFill, var path):
                return UnfinishedFills.Accept(tables, Encoding.UTF8.GetString(path.Span));
            default:
                throw TableFailure.NeedsUpgrade("the leader's version of RaftAkka does not know this request");
        }
    }

    private string Declare(ReadOnlyMemory<byte> bytes)
    {
        var schema = TableSchema.Read(bytes)
            ?? throw TableFailure.NeedsUpgrade("the leader's version of RaftAkka cannot read this declaration");
        var (next, differences) =
            CatalogMerge.Of(Catalog, schema with { FoundsAtOldest = tables.Binding.Release.FoundsAtOldest });
        var mismatch = CatalogAdvice.For(differences, Catalog)
            ?? new OlderMessages(Catalog, next, schema).WhyRefused(tables.Before.Work);
        if (mismatch is not null)
            throw new CommandFailedException($"this release would misread the tables: {mismatch}");
        if (tables.Binding.Fit == TableFit.Fits
            && new CatalogBinding(next, tables.Binding.Release).Mismatch is { } lockedOut)
            throw new CommandFailedException($"this release would lock out that of the leader, for which {lockedOut}");
        SetDeclared(next, schema);
        return "a release declares its tables";
    }

    /// <summary>A new group begins behind its migrations, as if it had run their functions.</summary>
    private void SetDeclared(TableCatalog next, TableSchema declared)
    {
        if (Leader is { HasSafeDefaults: false } && next.Indexes.FirstOrDefault(one => one.NeedsLevel) is { } early)
            throw TableFailure.NotNow(early.WhyTooEarly);
        if (Catalog.Revision == 0)
            FunctionPrints.Record(tables, release.Migrations.All.Where(one => next.HasSwitched(one.Version)));
        if (!ReferenceEquals(next, Catalog))
            TableSequence.NoteNewTables(tables, next, declared);
        tables.SetCatalog(next);
    }

    private string Activate(ActivationRequest order)
    {
        var activation = new TableActivation(release, tables, order.Version);
        Reply = new CompactWriter().Number(activation.Check()).Written;
        return order.IsRehearsal ? activation.Prepare() : activation.Switch();
    }

    private TableIndex IndexOf(ReadOnlyMemory<byte> bytes)
    {
        var name = Encoding.UTF8.GetString(bytes.Span);
        return Catalog.Indexes.FirstOrDefault(index => index.Name == name)
            ?? throw new CommandFailedException($"there is no index {name}. raft tables shows the names");
    }

    private string DropIndex(TableIndex index)
    {
        if (Schema.Indexes.Any(own => own.Name == index.Name))
            throw new CommandFailedException($"the running release declares {index.Name}. Deploy one without it first");
        tables.SetCatalog(Catalog.Next(Catalog.Root, Catalog.Indexes.Remove(index)));
        return $"the index {index.Name} is dropped";
    }

    private string RebuildIndex(TableIndex index)
    {
        if (tables.BuildOf(index) is { IsStuck: false })
            throw new CommandFailedException($"the index {index.Name} is being built already");
        tables.Rebuild(index);
        return $"the index {index.Name} is built again";
    }
}
