using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Node;

public sealed class KnownNamesSpecs
{
    [Fact]
    public void A_report_gives_the_names_of_its_release_or_nothing_whichever_catalog_reads_it()
    {
        var releases = PeopleReleases.All
            .Select(one => PeopleReleases.Create(one, (_, _) => { }, key => key).Engine.Schema);
        var (catalogs, schemas) = (new List<TableCatalog> { TableCatalog.Empty }, releases.ToList());
        schemas.ForEach(schema => catalogs.Add(CatalogMerge.Of(catalogs[^1], schema).Next));

        foreach (var (at, schema) in schemas.Index())
        {
            var own = KnownNames.Of(schema.Root);
            foreach (var (written, read) in catalogs.SelectMany(_ => catalogs, (one, other) => (one, other)))
            {
                var names = KnownNames.Read(own.ReportFor(written.Root), read.Root);
                Assert.True(names is null
                    ? written.Revision < read.Revision || read.Revision <= at
                    : names.Includes(own) && own.Includes(names));
            }

            // A node's first command can arrive before the node has applied its own declaration.
            Assert.NotNull(KnownNames.Read(own.ReportFor(catalogs[at].Root), catalogs[at + 1].Root));
        }
    }

    [Fact]
    public void The_report_has_a_fixed_format_and_leaves_queries_out()
    {
        var (small, large) = (Root(_ => { }), Root(release => release.Has<int, int>()));

        Assert.Equal("0100e36ec400a8d97dadd198", Convert.ToHexStringLower(KnownNames.Of(small).ReportFor(large)));
        Assert.Equal(KnownNames.Of(small).Sum, KnownNames.Of(Root(release => release.Answers((Count _) => 1))).Sum);

        static Shape Root(Action<OpenTables> declare) => new OpenTables(declare).Engine.Schema.Root;
    }

    [RaftType("count")]
    private sealed record Count : IRaftQuery<int>;
}
