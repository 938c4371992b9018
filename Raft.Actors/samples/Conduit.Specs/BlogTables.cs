using Raft.Actors.Machines;
using Raft.Testing;

namespace Conduit.Specs;

internal static class BlogTables
{
    extension(TestTables tables)
    {
        public RaftTable<Guid, User> Users => tables.Table<Guid, User>("users");

        public RaftTable<long, Article> Articles => tables.Table<long, Article>("articles");

        public RaftTable<long, Comment> Comments => tables.Table<long, Comment>("comments");

        public RaftTable<(Guid Follower, Guid Author), Follow> Follows => tables.Table<(Guid, Guid), Follow>("follows");

        public RaftTable<(Guid Fan, long Article), Favorite> Favorites =>
            tables.Table<(Guid, long), Favorite>("favorites");
    }
}
