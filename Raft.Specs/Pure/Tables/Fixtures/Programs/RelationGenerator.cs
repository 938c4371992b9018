namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>
/// Beside the edit of each release, it adds, changes and removes searches and the reference, and chooses the range of
/// the job.
/// </summary>
internal sealed class RelationGenerator(Random random)
{
    /// <summary>The properties that all such programs have.</summary>
    public static Part[] Parts =>
        [new("Tags", PartKind.Tags), new("Note", PartKind.Sentence), new("Owner", PartKind.Owner)];

    public ReleasePlan Change(ReleasePlan plan)
    {
        var possible = Possible(plan).ToList();
        var searches = plan.Row.Searches.Where(possible.Contains).ToList();
        for (var left = plan.Previous is null ? 3 : random.Next(1, 4); left > 0; left--)
        {
            var kind = (SearchKind)random.Next((int)SearchKind.Cascade + 1);
            if (random.Next(5) == 0 && searches.Count > 0)
                searches.Remove(Any(searches));
            else if (possible.FindAll(one => one.Kind == kind) is [_, ..] found && Any(found) is var added)
                searches = [.. searches.Where(one => (one.Name, one.Inner) != (added.Name, added.Inner)), added];
        }

        var keepsRange = random.Next(2) == 0 && searches.Contains(plan.Range!);
        return plan with
        {
            Row = plan.Row with { Searches = [.. searches] },
            Range = keepsRange ? plan.Range : searches.ElementAtOrDefault(random.Next(searches.Count + 1)),
        };
    }

    /// <summary>An index cannot be shared with the old record if the migration computes its values.</summary>
    private static IEnumerable<Search> Possible(ReleasePlan plan) =>
    [
        new(SearchKind.KeyPart, ""),
        .. from part in plan.Row.Parts
           from kind in KindsOf(part)
           select new Search(kind, part.Name),
        .. from record in plan.Row.Parts
           where record.Kind == PartKind.Record
           from part in record.Parts
           where plan.Edit != Edit.Compute || part.Name != plan.Subject!.Name
           from kind in part.Kind <= PartKind.NullableInt ? [SearchKind.Nested] : KindsOf(part)
           select new Search(kind, record.Name, part.Name),
    ];

    private static SearchKind[] KindsOf(Part part) => part.Kind switch
    {
        PartKind.Tags => [SearchKind.Items, SearchKind.ItemsAndCode],
        PartKind.Owner => [SearchKind.Reference, SearchKind.Cascade],
        PartKind.Text when part.IsIndexed => [SearchKind.Words],
        PartKind.Text or PartKind.Sentence => [SearchKind.Words, SearchKind.IgnoreCase],
        _ => [],
    };

    private Search Any(List<Search> all) => all[random.Next(all.Count)];
}
