using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Specs.Pure.Operations.Slips;

namespace Raft.Specs.Pure.Groups.Bootstrap;

/// <summary>The order to found a group and a set of two shards, on three simulated hosts.</summary>
public sealed class BootstrapRequestSpecs
{
    // Nine statuses and three listings come before the first permission.
    private const int FirstPermission = 12;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nothing_is_founded_before_the_order_or_after_the_loss_of_all_disks(bool hasAutopilot)
    {
        var hosts = new Hosts(hasAutopilot);
        hosts.AssertAllWait();

        Assert.True(hosts.Order.Give());
        hosts.AssertFounded();

        hosts.Folders.ForEach(folder => folder.Wipe());
        hosts.Start();
        hosts.AssertAllWait();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void After_a_crash_at_any_step_the_printed_commands_finish_the_founding(bool hasAutopilot)
    {
        int[][] victims = [[0, 1, 2], [0], [], [2], [0, 1]];
        for (var (step, hasCrashed) = (0, true); hasCrashed; step++)
        {
            hasCrashed = false;
            foreach (var crashed in victims.Take(SpecRun.NightlySize(2, victims.Length)))
            {
                var hosts = new Hosts(hasAutopilot, seed: step);
                hasCrashed |= !hosts.Order.Give(survives: next => next < step);
                hosts.Crash(crashed);
                hosts.Start();

                hosts.FollowTheMessages();

                hosts.AssertFounded();
            }
        }
    }

    [Fact]
    public void Two_orders_at_once_found_one_history()
    {
        var hosts = new Hosts();

        Assert.True(hosts.Order.Give(survives: step => step != FirstPermission + 1 || hosts.Order.Give()));

        hosts.AssertFounded();
    }

    [Fact]
    public void The_permission_ends_after_a_minute()
    {
        var hosts = new Hosts();
        hosts.Order.Give(survives: step => step < FirstPermission + 2);
        hosts.Run(1000);
        Assert.True(hosts.Sites[0].Servers[0].Status.Serving.Has(Blockers.BeingFounded));

        hosts.Run(60_000);

        hosts.AssertAllWait();
    }

    [Fact]
    public void The_permission_is_only_for_the_disk_that_was_checked()
    {
        var hosts = new Hosts();

        Assert.False(hosts.Order.Give(survives: step => step != FirstPermission || ReplaceDisk()));

        Assert.All(hosts.Nodes, node => Assert.True(node.Ledger.IsEmpty));

        bool ReplaceDisk()
        {
            hosts.Folders[2].Wipe();
            hosts.Start();
            return true;
        }
    }

    [Fact]
    public void A_silent_member_a_doubt_and_another_member_list_each_refuse_the_order()
    {
        var hosts = new Hosts();
        var third = hosts.Sites[0].Servers[2];
        third.Stop();
        Assert.Contains("n3 at n3:1 does not respond for the group shop", hosts.Refusal());

        third.Node.FindVeto = () => "its folder has other data";
        hosts.Start();
        Assert.Contains("its folder has other data", hosts.Refusal("shop"));

        third.Stop();
        third.Node.FindVeto = () => null;
        third.File = Site.FileOf(hosts.Sites[0].Servers.Take(4));
        hosts.Start();
        Assert.Contains("The member lists of shop differ", hosts.Refusal());

        third.Wipe();
        hosts.Start();
        Assert.Contains("n4 at n4:1]", hosts.Refusal());
        hosts.AssertAllWait();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Members_that_first_started_with_join_take_part_in_the_founding(int joiners)
    {
        var hosts = new Hosts();
        hosts.Order.Give();
        hosts.AddShopAnew(joiners);

        Assert.True(hosts.Order.Give(["shop"]));

        hosts.AssertFounded();
    }

    [Fact]
    public void A_wrong_member_list_is_no_reason_to_give_up_a_folder_with_data()
    {
        var hosts = new Hosts();
        hosts.Order.Give();
        hosts.AddShopAnew(joiners: 3);

        Assert.Contains("give the new group another name. Keep the folders", hosts.Refusal("shop"));
    }

    [Fact]
    public void A_lost_shard_is_founded_only_under_its_own_name()
    {
        var hosts = new Hosts();
        hosts.Order.Give();
        foreach (var node in hosts.Sites[2].Servers)
            node.Wipe();
        hosts.Start();

        Assert.EndsWith("raft bootstrap --only bank-2", hosts.Refusal());
        Assert.Contains("The set bank is not new", hosts.Refusal("bank"));
        Assert.Contains("The group bank-1 is not new", hosts.Refusal("bank-2", "bank-1"));
        Assert.Contains("no group, set or shard 'bank-3'", hosts.Refusal("bank-3"));
        Assert.True(hosts.Order.Give(["bank-2"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Emptied_nodes_beside_a_member_with_data_do_not_ask_for_the_order(bool hasAutopilot)
    {
        var hosts = new Hosts(hasAutopilot);
        hosts.Order.Give();
        hosts.Crash(0, 1, 2);
        hosts.Folders[0].Wipe();
        hosts.Folders[2].Wipe();
        hosts.Start();
        hosts.Run(2000);

        Assert.Contains("another member has the data", hosts.Sites[0].Servers[0].Status.Problem());
        Assert.Contains("There is nothing to found", hosts.Refusal());
        Assert.Contains("is not new", hosts.Refusal("shop"));

        hosts.Folders[1].Wipe();
        hosts.Start();
        hosts.AssertAllWait();
    }

    private sealed class Hosts
    {
        private static readonly (string Name, string? Set)[] Groups =
            [("shop", null), ("bank-1", "bank"), ("bank-2", "bank")];

        public Hosts(bool hasAutopilot = false, int seed = 1)
        {
            HashSet<Subject> features = hasAutopilot ? [Subject.Autopilot] : [];
            Sites = [.. Groups.Select((_, index) => new Site((3 * seed) + index, features, needsBootstrap: true))];
            Folders = [.. Enumerable.Range(0, 3).Select(FolderOf)];
            Order = new([.. Groups.Zip(Sites, (group, site) => (group.Name, group.Set, site))], Folders);
            foreach (var site in Sites)
            {
                if (hasAutopilot)
                    new SiteAutopilot(site).Start();
                else
                    NodesOf(site).ForEach(node => node.File = Site.FileOf(NodesOf(site)));
            }

            Start();
        }

        public List<Site> Sites { get; }

        public List<SimulatedFolder> Folders { get; }

        public SimulatedBootstrap Order { get; }

        public List<Server> Nodes => [.. Sites.SelectMany(NodesOf)];

        public void Start()
        {
            Nodes.ForEach(node => node.Start());
            Run(200);
        }

        /// <summary>Starts the single group empty, with <c>raft.join</c> on some hosts.</summary>
        public void AddShopAnew(int joiners)
        {
            NodesOf(Sites[0]).ForEach(node => node.Wipe());
            foreach (var node in NodesOf(Sites[0]).TakeLast(joiners))
                node.File = ClusterConfiguration.Empty;
            Start();
        }

        public void Run(int ms) => Sites.ForEach(site => site.Cluster.Run(Site.Ms(ms)));

        public void Crash(params int[] hosts) =>
            Sites.ForEach(site => Array.ForEach(hosts, host => site.Servers[host].Node.Crash(stores: site.Coin())));

        public string Refusal(params string[] only) => Assert.Throws<CommandRefused>(() => Order.Give(only)).Message;

        /// <summary>Repeats the order a moment later, and then runs the command that a refusal prints.</summary>
        public void FollowTheMessages()
        {
            Run(3000);
            try
            {
                Assert.True(Order.Give());
            }
            catch (CommandRefused refused) when (refused.Message.Split("--only ") is [_, var names])
            {
                Assert.True(Order.Give(names.Split(',')));
            }
            catch (CommandRefused refused)
            {
                Assert.Contains("There is nothing to found", refused.Message);
            }
        }

        public void AssertAllWait()
        {
            Run(5000);
            Assert.All(Nodes, node => Assert.Matches("check its data folder.* raft bootstrap$", node.Status.Problem()));
        }

        public void AssertFounded() => Assert.All(Sites.Select(NodesOf), nodes =>
        {
            Assert.NotNull(Assert.Single(nodes.Select(node => node.Status.History).Distinct()));
            Assert.All(nodes, node => Assert.Equal(
                nodes.Select(one => one.Ledger.Bootstrap!.Incarnation),
                node.Ledger.Configuration.Members.Values.Select(member => member.Incarnation)));
        });

        private static List<Server> NodesOf(Site site) => [.. site.Servers.Take(3)];

        private SimulatedFolder FolderOf(int host) =>
            new([.. Groups.Zip(Sites, (group, site) => (group.Name, site.Servers[host]))]);
    }
}
