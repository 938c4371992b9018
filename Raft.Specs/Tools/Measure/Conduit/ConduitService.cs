using Conduit;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.Tools.Measure;

/// <summary>One of <c>TableProcesses</c> with the sample's <see cref="Blog"/>. HTTP only starts its callers.</summary>
internal sealed class ConduitService(IRaftClient<Blog> blog, ConduitData data) : ConduitCalls(data)
{
    private const int RowsOfASeed = 400;

    public static async Task<int> Run(string settings)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.AddJsonFile(settings);
        // Only the leader can run a seed, so a busy machine must not cause an election.
        builder.Configuration["raft:electionTimeout:min"] = "5s";
        builder.Configuration["raft:electionTimeout:max"] = "10s";
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
        builder.Services.AddRaftGroup<Blog>(ReservationService.Group, builder.Configuration.GetSection("raft"));
        builder.Services.AddAuthorizationBuilder().AddPolicy("anyone", policy => policy.RequireAssertion(_ => true));
        await using var app = builder.Build();
        var blog = app.Services.GetRequiredService<IRaftClient<Blog>>();

        app.MapGet("/facts", async (RaftGroup group) =>
            new { Leads = (await group.Client.Status(TimeSpan.FromMinutes(1))).Role == NodeRole.Leader });
        app.MapGet("/ready", () => blog.Read(new PopularTags()));
        app.MapGet("/load", (RaftGroup group, int size) => Load(group, new(size)));
        app.MapGet("/time", (ConduitTask task, int size) => new ConduitService(blog, new(size)).Time(task));
        app.MapRaft("/raft").RequireAuthorization("anyone");
        await app.StartAsync();
        await Task.Run(Console.In.ReadToEnd);
        await app.StopAsync();
        return 0;
    }

    protected override Task<RaftOffsetPage<ArticleView>> List(ListArticles list) => blog.Read(list);

    protected override Task Write(AddComment comment) => blog.Send(comment);

    protected override async Task Rename(string from, string to) =>
        await blog.WaitForJob((await blog.Send(new RenameTag(from, to))).Id);

    protected override async Task Delete(string user) =>
        await blog.WaitForJob((await blog.Send(new DeleteUser(user))).Id);

    private static async Task<bool> Load(RaftGroup leader, ConduitData data)
    {
        await Seed("users", data.Users);
        await Seed("articles", data.Articles);
        await Seed("comments", data.Comments);
        await Seed("follows", data.Follows.Select(key => (key, new Follow(DateTimeOffset.UtcNow))));
        await Seed("favorites", data.Favorites.Select(key => (key, new Favorite(DateTimeOffset.UtcNow))));
        return true;

        async Task Seed<TKey, TRow>(string table, IEnumerable<(TKey Key, TRow Row)> rows)
            where TKey : notnull
            where TRow : notnull
        {
            foreach (var batch in rows.Chunk(RowsOfASeed))
                await leader.SeedTables(tables =>
                    Array.ForEach(batch, one => tables.Table<TKey, TRow>(table).Set(one.Key, one.Row)));
        }
    }
}
