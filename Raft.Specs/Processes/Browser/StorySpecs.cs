namespace Raft.Specs.Processes.Browser;

/// <summary>The sentences that explain the state of the cluster on the page.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class StorySpecs(DemoPage demo) : IClassFixture<DemoPage>
{
    [BrowserFact]
    public async Task The_sentence_below_the_ring_is_true_while_nodes_are_cut_off()
    {
        var page = await demo.Open();

        var told = await page.EvaluateAsync<string[]>("""
            async () => {
              const { Model } = await import("/dashboard/model.js");
              const { story } = await import("/dashboard/story.js");
              const names = ["node-1", "node-2", "node-3"];
              const tell = (roles, isolated, down = []) => {
                const model = new Model(names);
                for (const [i, role] of roles.entries()) {
                  const state = { role, term: 1, log: [], logFrom: 1, commit: 1, last: 1, voters: names };
                  model.apply({ t: 1000, node: names[i], frame: { state } });
                }
                for (const node of down)
                  model.apply({ t: 1001, node, link: "down" });
                model.apply({ t: 1001, faults: { isolated } });
                return story(model);
              };
              return [
                tell(["leader", "follower", "follower"], ["node-1"]),
                tell(["follower", "follower", "follower"], ["node-1"]),
                tell(["follower", "follower", "follower"], [], ["node-1", "node-2"]),
              ];
            }
            """);

        Assert.StartsWith("node-1 leads term 1 but is cut off, so it can commit nothing.", told[0]);
        Assert.StartsWith("node-1 is cut off. No leader. Each arc is an election timer.", told[1]);
        Assert.StartsWith("node-1 and node-2 are down. 1 of 3 nodes is not a majority:", told[2]);
    }

    [BrowserFact]
    public async Task The_sentence_names_the_reason_that_the_node_gives_for_its_pre_vote()
    {
        var page = await demo.Open();

        var told = await page.EvaluateAsync<string>("""
            async () => {
              const { Model } = await import("/dashboard/model.js");
              const { story } = await import("/dashboard/story.js");
              const model = new Model(["a", "b", "c"]);
              for (const node of ["a", "b"])
                model.apply({ t: 1000, node, frame: { state: { role: "follower", term: 1, log: [] } } });
              const news = [{ kind: "role", role: "canvassing", term: 1, reason: "the connection to leader c broke" }];
              model.apply({ t: 1001, node: "a", frame: { news } });
              return story(model);
            }
            """);

        Assert.StartsWith("a has started a pre-vote, because the connection to leader c broke.", told);
    }

    [BrowserFact]
    public async Task A_node_that_only_the_browser_does_not_reach_is_not_down()
    {
        var page = await demo.Open();

        var told = await page.EvaluateAsync<string>("""
            async () => {
              const { Model } = await import("/dashboard/model.js");
              const { story } = await import("/dashboard/story.js");
              const names = ["node-1", "node-2", "node-3"];
              const model = new Model(names);
              const state = {
                role: "follower", leader: "node-2", term: 3, log: [], logFrom: 1, commit: 1, last: 1, voters: names,
              };
              for (const node of ["node-2", "node-3"])
                model.apply({ t: 1000, node, link: "down" });
              for (let t = 1000; t <= 9000; t += 1000)
                model.apply({ t, node: "node-1", frame: { state } });
              return story(model, new Map(names.map((name) => [name, `https://${name}:8001`])));
            }
            """);

        Assert.Equal(
            "node-2 leads term 3, says node-1. This browser cannot reach node-2 and node-3: open https://node-2:8001 "
                + "and https://node-3:8001 in it, and accept the certificate if it asks.", told);
    }
}
